import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { magicPacket, wakeOnLan } from '../../../operations/power/wake-on-lan';

it('Wake-on-LAN sends each network card its own address, sixteen times after six bytes of ones', async () => {
  const card = createSocket('udp4').bind(0, '127.0.0.1');
  await once(card, 'listening');
  const heard = once(card, 'message') as Promise<[Buffer]>;
  await wakeOnLan(['00:1e:06:33:0a:ff'], { address: '127.0.0.1', port: card.address().port });
  const [packet] = await heard;
  card.close();
  expect(packet.toString('hex')).toBe('f'.repeat(12) + '001e06330aff'.repeat(16));
});

it('Wake-on-LAN refuses an invalid hardware address', () => {
  expect(() => magicPacket('00:1e')).toThrow('00:1e is not a hardware address');
});
