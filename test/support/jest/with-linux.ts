/** Runs before each test file in test/system. Most run scripts for Linux machines with the programs of this computer. */
import { needs } from '../needs';

needs('linux');
