/** Runs before each test file that needs the lab. */
import { needs } from '../needs';

needs('lab');
