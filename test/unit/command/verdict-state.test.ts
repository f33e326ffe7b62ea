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
  expect(exportForVerdict({} as never)).toBe(state);
});
