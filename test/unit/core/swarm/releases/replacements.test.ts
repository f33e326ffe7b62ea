/** What a deployment has replaced must not differ again, or every release would pause its services. */
import * as fc from 'fast-check';
import { networksOf } from '../../../../../core/compose/swarm-spec';
import type { ApiNetwork, ApiNode, ApiVolume } from '../../../../../core/docker/types';
import { declaredVolumes, findOutdatedCopies, successorOf } from '../../../../../core/swarm/data/volumes/options';
import { withEncryption } from '../../../../../core/swarm/encryption';
import { withMtu } from '../../../../../core/swarm/mtu';
import { changedNetworks } from '../../../../../core/swarm/releases/network-settings';
import { anyStack } from '../../../../support/compose/any-stack';
import { modelOf } from '../../compose/fixtures/read';
import { asText } from '../../compose/fixtures/running';

const RUNS = { seed: 11, numRuns: 100 };

it('a network that was created as declared doesn’t differ, whatever the swarm has added', async () => {
  const property = fc.property(anyStack, fc.boolean(), fc.constantFrom(undefined, 1400), (file, isEncrypted, mtu) => {
    const model = modelOf(asText(file));
    const networks = networksOf(model, 'home').own.map((declared): ApiNetwork => {
      const request = withMtu(isEncrypted ? withEncryption(declared) : declared, mtu);
      return {
        ...request,
        Id: request.Name,
        Scope: 'swarm',
        Ingress: false,
        Options: { ...request.Options, 'com.docker.network.driver.overlay.vxlanid_list': '4097' },
        IPAM: { Driver: 'default', Config: request.IPAM?.Config ?? [{ Subnet: '10.0.1.0/24' }] },
      };
    });
    expect(changedNetworks({ name: 'home', model, previous: model }, networks)).toEqual([]);
    const flipped = networks.map((network) => ({ ...network, Internal: !network.Internal }));
    expect(changedNetworks({ name: 'home', model }, flipped)).toEqual(flipped);
  });
  await fc.assert(property, RUNS);
});

it('the successor of an outdated volume isn’t outdated', async () => {
  const node = { ID: 'n1' } as ApiNode;
  const property = fc.property(anyStack, (file) => {
    const declared = declaredVolumes('home', modelOf(asText(file)));
    const outdatedAmong = (volumes: ApiVolume[]): ReturnType<typeof findOutdatedCopies> =>
      findOutdatedCopies(declared, [node], new Map([[node.ID, { volumes, containers: [], paths: new Map() }]]));
    const old = declared.map(({ name, mount }) => ({
      Name: name,
      Driver: 'local',
      Mountpoint: '',
      Options: { device: ':/former' },
      Labels: mount.VolumeOptions?.Labels ?? null,
    }));
    const outdated = outdatedAmong(old);
    expect(outdated.map(({ copy }) => copy)).toEqual(old);
    const successors = outdated.flatMap((one) => successorOf(one) ?? []);
    expect(outdatedAmong(successors.map((one) => ({ ...one, Mountpoint: '' })))).toEqual([]);
  });
  await fc.assert(property, RUNS);
});
