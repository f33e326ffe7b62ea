/** Switches machines on over the network, where their firmware allows it. */
import { createSocket } from 'node:dgram';

/** Any port works, as network cards only check the content of the packet. */
const DISCARD_PORT = 9;
const EVERYBODY_ON_THIS_NETWORK = '255.255.255.255';

/** Returns the "magic packet" that a network card waits for: six bytes of ones, then its address sixteen times. */
export function magicPacket(hardwareAddress: string): Buffer {
  const address = Buffer.from(hardwareAddress.replaceAll(':', ''), 'hex');
  if (address.length !== 6) throw new RangeError(`${hardwareAddress} is not a hardware address`);
  return Buffer.concat([Buffer.alloc(6, 0xff), ...Array<Buffer>(16).fill(address)]);
}

/** Sends the packet for each of these network cards. There is no answer: only the boot shows that it worked. */
export async function wakeOnLan(
  hardwareAddresses: readonly string[],
  to = { address: EVERYBODY_ON_THIS_NETWORK, port: DISCARD_PORT },
): Promise<void> {
  const socket = createSocket('udp4');
  try {
    await new Promise<void>((resolve, reject) => {
      socket.once('error', reject).bind(() => {
        socket.setBroadcast(true);
        resolve();
      });
    });
    for (const hardwareAddress of hardwareAddresses) {
      await new Promise<void>((resolve, reject) => {
        socket.send(magicPacket(hardwareAddress), to.port, to.address, (error) => {
          if (error) reject(error);
          else resolve();
        });
      });
    }
  } finally {
    socket.close();
  }
}
