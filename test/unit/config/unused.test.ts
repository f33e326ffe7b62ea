/** What an environment file gives and nothing takes. */
import { lab, type Keys } from '../../support/complaints';
import { makeHome, readYaml, removeHome } from '../../support/environment-file';

let home: string;
beforeAll(() => {
  home = makeHome({
    'web.yaml':
      "services: { web: { image: '${IMAGE:-ghcr.io/shop/web:1}', ports: ['${WEB_PORT:-${PORT:-80}}:80'], environment: [MODE] } }\n" +
      'secrets: { password: {}, token: { external: true } }\n',
    'both/compose.yaml': "services: { web: { image: 'nginx:1' } }",
    'both/compose.yml': "services: { web: { image: 'nginx:2' } }",
  });
});
afterAll(() => {
  removeHome(home);
});

/** The warnings about the stack, with these variables and secrets. */
const warnings = (variables: string, secrets = 'password: x', more: Keys = {}): string[] => {
  const given = `variables: { MODE: a${variables} }, secrets: { ${secrets} }`;
  const { warnings: lines } = readYaml(
    lab({ stacks: `{ shop: { compose: HOME/web.yaml, ${given} } }`, ...more }),
    home,
  );
  return lines.map((line) => line.replace('Pulumi.test.yaml: swarm:environment.', ''));
};

it('a variable that the compose file has in another case gets a warning', () => {
  expect(warnings(", web_port: '81'")).toEqual([
    'stacks.shop.variables.web_port: has no effect: no ${web_port} in the compose file; did you mean WEB_PORT?',
  ]);
});

it.each(["PORT: '81'", "WEB_PORT: '81', web_port: '82'", 'REDIS_IMAGE: x'])(
  'a variable gets no warning if it is in a default, stands beside the right one, or may be for another stack: %s',
  (variables) => {
    expect(warnings(`, ${variables}`)).toEqual([]);
  },
);

it('a secret that the compose file doesn’t have, or has from elsewhere, gets a warning', () => {
  expect(warnings('', 'password: x, pasword: x, token: x')).toEqual([
    'stacks.shop.secrets.pasword: has no effect: no secret pasword in the compose file; did you mean password?',
    'stacks.shop.secrets.token: has no effect: the compose file declares this secret external, so it was made elsewhere',
  ]);
});

it('a second compose file beside the one that is used gets a warning', () => {
  const { warnings: lines } = readYaml(lab({ stacks: '{ shop: { compose: HOME/both } }' }), home);
  expect(lines.map((line) => line.replaceAll(home, 'HOME'))).toEqual([
    'Pulumi.test.yaml: swarm:environment.stacks.shop.compose: HOME/both/compose.yml is ignored, because ' +
      'HOME/both/compose.yaml exists too; remove one of them',
  ]);
});

it('a login for a registry that no image comes from gets a warning', () => {
  const login = '{ username: me, password: x }';
  const registries = `{ ghcr.io: ${login}, gchr.io: ${login}, docker.io: ${login} }`;
  expect(warnings('', 'password: x', { registries })).toEqual([
    'registries.gchr.io: this login has no effect, as no image uses the registry; did you mean ghcr.io?',
    'registries.docker.io: this login has no effect, as no image uses the registry',
  ]);
});
