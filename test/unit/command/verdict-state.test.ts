import { decryptedState, stateInFile } from '../../../command/project/pulumi/state';
import { stacksAmong } from '../../../command/stored';
import { exportForVerdict } from '../../../command/verdict-state';
import { type ExportedState, resourcesIn } from '../../../core/state/exported';
import { SIGNATURE_KEY } from '../../../core/state/values';

jest.mock('../../../command/project/pulumi/state');
jest.mock('../../../command/project/state/presence');

const secret = (content: object): object => ({ [SIGNATURE_KEY]: 'secret', ...content });

function stateWith(deployed: object): ExportedState {
  const stack = { urn: 'shop', type: 'swarm:index:Stack', inputs: { name: 'shop' }, outputs: { deployed } };
  return { deployment: { resources: [stack] } };
}

it('a verdict sees a failed deployment, which the state has as a secret', () => {
  jest.mocked(stateInFile).mockReturnValue(stateWith(secret({ ciphertext: 'x' })));
  jest.mocked(decryptedState).mockReturnValue(stateWith(secret({ plaintext: '{}' })));
  expect(stacksAmong(resourcesIn(exportForVerdict({} as never)))).toMatchObject([{ hasFailed: true }]);
});

it('a verdict decrypts nothing for a service with a secret', () => {
  const state = stateWith({ web: secret({ ciphertext: 'x' }) });
  jest.mocked(stateInFile).mockReturnValue(state);
  expect(exportForVerdict({} as never)).toEqual(state);
});

it('a verdict takes a secret login from an earlier export, and the rest from the present state', () => {
  const provider = (content: object) => ({
    urn: 'provider',
    type: 'pulumi:providers:swarm',
    inputs: { login: secret(content) },
  });
  const stack = (name: string) => ({ urn: 'shop', type: 'swarm:index:Stack', inputs: { name } });
  jest.mocked(decryptedState).mockClear();
  jest
    .mocked(stateInFile)
    .mockReturnValue({ deployment: { resources: [provider({ ciphertext: 'x' }), stack('new')] } });
  const decrypted = [provider({ plaintext: '"key"' }), stack('old')];
  expect(exportForVerdict({} as never, { decrypted }).deployment?.resources).toEqual([decrypted[0], stack('new')]);
  expect(decryptedState).not.toHaveBeenCalled();
  exportForVerdict({} as never, { decrypted: [stack('old')] });
  expect(decryptedState).toHaveBeenCalled();
});
