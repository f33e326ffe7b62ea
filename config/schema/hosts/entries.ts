import * as z from 'zod';
import { host } from '../../../core/settings/host';

export const entries = z.boolean().meta({
  description: `${host.inputs.entries.description} A node that joins or leaves then changes this file on all hosts. Default: false.`,
});
