import * as fs from 'node:fs';
import * as path from 'node:path';
import { composeLoader } from '../../../../config/stacks/files';
import { makeHome, readYaml, removeHome } from '../../../support/environment-file';

const COMPOSE = 'services: { web: { image: nginx:1.29 } }\n';

describe('the compose files of an environment', () => {
  let home: string;
  let file: string;
  beforeEach(() => {
    home = makeHome({ 'compose.yaml': COMPOSE });
    file = path.join(home, 'compose.yaml');
  });
  afterEach(() => {
    removeHome(home);
  });

  it('are read once', () => {
    const load = composeLoader();
    const first = load(home);
    fs.rmSync(file);
    expect(load(home)).toEqual(first);
    expect(first).toEqual({ files: { file, text: COMPOSE, layers: [] } });
  });

  it('are passed on to their stacks', () => {
    const yaml = `
machines: { kind: existing }
ssh: { agentSocketPath: /run/agent }
nodes: [{ name: node1, role: manager, address: 10.0.0.1 }]
stacks: { web: { compose: HOME } }
`;
    const { stacks } = readYaml(yaml, home);
    expect(stacks.map(({ files }) => files)).toEqual([{ file, text: COMPOSE, layers: [] }]);
  });
});
