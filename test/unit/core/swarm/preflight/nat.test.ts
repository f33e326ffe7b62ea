import { natFindings } from '../../../../../core/swarm/preflight/nat';

const machine = { name: 'node1', host: '198.18.0.11', address: '198.18.0.11' };
const own = [
  { interface: 'ens5', address: '172.31.0.5' },
  { interface: 'docker0', address: '172.17.0.1' },
];

it('a machine that lacks its advertise address gets the lines with its private one', () => {
  expect(natFindings({ ...machine, addresses: own })).toMatchObject([
    { severity: 'error', settings: ['host: 198.18.0.11', 'address: 172.31.0.5'] },
  ]);
});

it('a machine passes if it has the address, or if its addresses are unknown', () => {
  expect(natFindings({ ...machine, addresses: [...own, { interface: 'eth0', address: machine.address }] })).toEqual([]);
  expect(natFindings(machine)).toEqual([]);
});
