import { hash } from 'node:crypto';
import * as pulumi from '@pulumi/pulumi';
import { LIST_STACKS, type ListedStacks } from '../../core/swarm/data/volumes/listed-stacks';

/**
 * Sends the list of a program's stacks to the provider, which needs it to recognise renamed stacks. Each provider gets
 * the list once, by a function call. Resources only have its id as an input: with the whole list in every stack, the
 * inputs would grow with the square of the number of stacks.
 */
export class ListSender {
  private readonly sent = new Map<pulumi.ProviderResource | undefined, Promise<string>>();

  constructor(private readonly list: Promise<ListedStacks>) {}

  /** Returns the id of the list, once the provider of this component's resources has it. */
  idFor(component: pulumi.Resource): Promise<string> {
    const provider = component.getProvider(LIST_STACKS);
    const id = this.sent.get(provider) ?? this.send(provider);
    this.sent.set(provider, id);
    return id;
  }

  private async send(provider: pulumi.ProviderResource | undefined): Promise<string> {
    const list = await this.list;
    // Several swarms may share a provider, so the id comes from the content.
    const id = hash('sha256', JSON.stringify(list)).slice(0, 16);
    await pulumi.runtime.invoke(LIST_STACKS, { id, ...list }, { provider });
    return id;
  }
}
