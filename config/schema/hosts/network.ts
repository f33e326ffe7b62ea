import * as z from 'zod';
import { addressSettings } from '../../../core/settings/machines';
import { about, text } from '../values';

const { prefixLength, gateway, nameservers, interface: networkInterface } = addressSettings;

/** The settings of a fixed address besides the address itself, which is the node's. */
export const network = z.strictObject({
  prefixLength: z
    .int()
    .min(1)
    .max(30)
    .optional()
    .meta(about({ ...prefixLength, default: 24 })),
  gateway: text.optional().meta(about(gateway)),
  nameservers: z.array(text).optional().meta(about(nameservers)),
  interface: text
    .regex(/^[^\s/]{1,15}$/, { error: 'must be the name of a network interface, such as eth0' })
    .optional()
    .meta(about(networkInterface)),
});
