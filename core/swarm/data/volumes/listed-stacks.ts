/**
 * A program sends each list of its stacks to the provider once, and its resources name the list by its id. As an input of
 * every stack, the lists would grow with the square of the stacks.
 */
import { type StackOutlines } from './outline';

/** The provider's function. Its arguments are a {@link ListedStacks} and its `id`. */
export const LIST_STACKS = 'swarm:index:listStacks';

export interface ListedStacks {
  outlines: StackOutlines;
  /** For each stack, the names of the stacks that it depends on. Absent if the list doesn't know them. */
  dependencies?: Readonly<Record<string, readonly string[]>>;
}
