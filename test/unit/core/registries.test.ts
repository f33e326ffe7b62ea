/** Registries of images: their names, logins, certificates, and what they have against a pull. */
import { createRoot } from '../../../core/https/root-certificate';
import {
  authenticationHeader,
  checkRegistries,
  explainPullFailure,
  loginsIn,
  registriesOf,
  registryOf,
  type DeclaredRegistry,
} from '../../../core/registries';
import { recordedCertificate } from '../../support/https/recorded-certificates';

const login = { username: 'puller', password: 'a:word' };

let authority: string;
beforeAll(async () => {
  authority = (await createRoot('test')).certificate;
});

describe('the registry of an image', () => {
  it.each([
    ['httpd', 'docker.io'],
    ['library/httpd:2', 'docker.io'],
    ['me/app', 'docker.io'],
    ['index.docker.io/me/app', 'docker.io'],
    ['localhost/app', 'localhost'],
    ['registry.lab:5000/swarm/httpd:1', 'registry.lab:5000'],
    ['registry.lan/app@sha256:abc', 'registry.lan'],
    ['[fd00::1]:5000/app', '[fd00::1]:5000'],
  ])('of %s is %s', (image, host) => {
    expect(registryOf(image)).toBe(host);
  });

  it('is the only one whose login a stack gets', () => {
    const registries = { 'registry.lan': login, 'docker.io': login, 'other.lan': login };
    expect(Object.keys(registriesOf(['registry.lan/app', 'httpd'], registries))).toEqual(['registry.lan', 'docker.io']);
    expect(registriesOf([], registries)).toEqual({});
  });
});

describe('a login', () => {
  it('is found in docker’s config.json, also under Docker Hub’s special name', () => {
    const auth = Buffer.from('puller:a:word').toString('base64');
    const auths = { 'registry.lan:5000': { auth }, 'https://index.docker.io/v1/': { auth }, 'kept-elsewhere.lan': {} };
    expect(loginsIn(JSON.stringify({ auths }))).toEqual({ 'registry.lan:5000': login, 'docker.io': login });
    expect(loginsIn('')).toEqual({});
    expect(loginsIn('{"credsStore": "pass"}')).toEqual({});
  });

  it('with an identity token, as az acr login stores it, passes that token to the engine', () => {
    const username = '00000000-0000-0000-0000-000000000000';
    const auth = Buffer.from(`${username}:`).toString('base64');
    const { 'me.azurecr.io': found = login } = loginsIn(
      JSON.stringify({ auths: { 'me.azurecr.io': { auth, identitytoken: 'a token' } } }),
    );
    const header = authenticationHeader('me.azurecr.io', found);
    const read = JSON.parse(Buffer.from(header, 'base64url').toString()) as object;
    expect(read).toEqual({ username, password: '', serveraddress: 'me.azurecr.io', identitytoken: 'a token' });
  });

  it('is sent to the engine in a header', () => {
    // Of every length: an engine takes a header without its padding for none.
    for (const password of ['?>', '?>?', '?>?>', '?>?>?']) {
      const header = authenticationHeader('registry.lan', { ...login, password });
      expect(header).toMatch(/^([\w-]{4})+([\w-]{2}==|[\w-]{3}=)?$/);
      const read = JSON.parse(Buffer.from(header, 'base64url').toString()) as object;
      expect(read).toEqual({ ...login, password, serveraddress: 'registry.lan' });
    }
  });
});

describe('the registries of an environment', () => {
  const problems = (host: string, registry: DeclaredRegistry, insecure: string[] = []) =>
    checkRegistries({ [host]: registry }, insecure, 'registries').map(({ path, message }) => `${path}: ${message}`);

  it('have no problems if they are valid', () => {
    expect(problems('registry.lan:5000', { ...login, certificateAuthority: authority })).toEqual([]);
    expect(problems('docker.io', login)).toEqual([]);
    expect(problems('localhost:5000', login)).toEqual([]);
  });

  it.each<[string, DeclaredRegistry, RegExp]>([
    ['https://registry.lan', login, /^registries\.https:\/\/registry\.lan: must be the registry’s host/],
    ['registry', login, /^registries\.registry: must be the registry’s host/],
    ['registry.lan', { username: 'puller' }, /^registries\.registry\.lan\.password: missing/],
    ['registry.lan', { password: 'word' }, /^registries\.registry\.lan\.username: missing/],
    ['registry.lan', { ...login, username: 'a:b' }, /username: must not contain a colon/],
    ['registry.lan', {}, /^registries\.registry\.lan: has neither a login nor a certificateAuthority/],
    ['registry.lan', { certificateAuthority: 'ca.crt' }, /certificateAuthority: is not a PEM certificate/],
    [
      'registry.lan',
      { certificateAuthority: recordedCertificate('own').certificate },
      /certificateAuthority: .*not the certificate of an authority/,
    ],
  ])('are refused with %s', (host, registry, message) => {
    expect(problems(host, registry)).toEqual([expect.stringMatching(message)]);
  });

  it('are either trusted by certificate or insecure', () => {
    const registry = { certificateAuthority: authority };
    expect(problems('registry.lan', registry, ['registry.lan'])).toEqual([
      expect.stringMatching(/insecure-registries/),
    ]);
  });
});

describe('the error of a failed pull', () => {
  const fix = (message: string, hasLogin = false) => explainPullFailure('registry.lan/app:1', message, hasLogin).fix;

  it('names the registry, the image and what the engine says', () => {
    expect(explainPullFailure('registry.lan/app:1', 'no basic auth credentials', false).cause).toBe(
      'cannot pull registry.lan/app:1 from registry.lan: no basic auth credentials',
    );
  });

  it.each([
    ['no basic auth credentials', /^set username and password under registries\.registry\.lan/],
    [
      'tls: failed to verify certificate: x509: certificate signed by unknown authority',
      /install ca-certificates .*certificateAuthority/,
    ],
    ['x509: certificate has expired or is not yet valid: current time 2020-01-01', /^correct the clocks of the nodes/],
    ['x509: certificate is valid for other.lan, not registry.lan', /^give registry\.lan a certificate that is valid/],
    ['http: server gave HTTP response to HTTPS client', /insecure-registries/],
    ['manifest unknown: manifest unknown', /^push registry\.lan\/app:1 to registry\.lan/],
    ['no matching manifest for linux/arm64 in the manifest list entries: not found', /for the platform of this node/],
    [
      "pull access denied for app, repository does not exist or may require 'docker login'",
      /^correct its name .* or set/,
    ],
    [
      'pull access denied, repository does not exist or may require authorization: authorization failed: no basic auth credentials',
      /^set username and password/,
    ],
    ['failed to register layer: no space left on device', /^free some space/],
    ['dial tcp: lookup registry.lan: no such host', /^check that registry\.lan is running and reachable/],
  ])('has the fix for: %s', (message, expected) => {
    expect(fix(message)).toMatch(expected);
  });

  it.each([
    'toomanyrequests: too many pulls',
    'unexpected status from HEAD request: 429 Too Many Requests',
    'error from registry: You have reached your unauthenticated pull rate limit.',
  ])('advises a login or a mirror at Docker Hub’s limit: %s', (message) => {
    expect(explainPullFailure('nginx:1', message, false).fix).toMatch(
      /^docker.io limits .* registries.docker.io, .*mirrors/,
    );
  });

  it('suggests checking the login if there is one', () => {
    expect(fix('unauthorized: authentication required', true)).toMatch(/^check username and password/);
  });
});
