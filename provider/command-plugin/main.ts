/** Process for the Pulumi package `command`, used if the official plugin isn't available. */
import { serve } from '../protocol/serve';
import { commandProvider } from './provider';

serve(commandProvider(), process.argv.slice(2));
