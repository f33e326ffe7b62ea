/** Runs before each test file with a real Pulumi engine. */
import { needs } from '../needs';

needs('pulumi');
// Each step has its own timeout, so this only ends tests that hang.
jest.setTimeout(20 * 60_000);
