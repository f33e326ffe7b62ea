/**
 * The list of all declared stacks, as the program sends it to the provider. Each `Stack` resource needs the outlines of
 * the other stacks, as a service may move between them with its volumes. The program sends each list once, by a
 * function of the provider, and the resources name the list by its id. As an input of every stack, the lists would grow
 * with the square of the number of stacks.
 */
import { type StackOutlines } from './outline';

/** The token of the provider's function that receives a list. Its arguments are a {@link ListedStacks} and its `id`. */
export const LIST_STACKS = 'swarm:index:listStacks';

export interface ListedStacks {
  outlines: StackOutlines;
  /** For each stack, the names of the stacks that it depends on. Absent if the list doesn't know them. */
  dependencies?: Readonly<Record<string, readonly string[]>>;
}
