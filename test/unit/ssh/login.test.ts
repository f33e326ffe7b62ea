import * as fc from 'fast-check';
import { isSameLogin, withLoginOf, withoutLogin } from '../../../core/ssh/login';

const text = fc.constantFrom('one', 'two');
const LOGIN = ['privateKey', 'privateKeyPassword', 'agentSocketPath', 'password', 'sudoPassword'] as const;
type Login = Partial<Record<(typeof LOGIN)[number], string>>;
const login: fc.Arbitrary<Login> = fc.dictionary(fc.constantFrom(...LOGIN), text);
const connection = fc.record({ host: text, port: fc.nat() }, { requiredKeys: ['host'] });
/** Two connections with their logins, the same one in half of the cases. */
const pair = fc
  .tuple(connection, connection, login, login, fc.boolean())
  .map(([one, other, first, second, isSame]) => ({
    one: { ...one, ...first },
    other: { ...other, ...(isSame ? first : second) },
  }));

const withoutSameLogin = <T extends Login>(one: T, other: Login): T =>
  isSameLogin(one, other) ? withoutLogin(one) : one;

describe('a login that connections share', () => {
  it('is restored as it was, whatever was left out', async () => {
    await fc.assert(
      fc.property(pair, ({ one, other }) => {
        fc.pre(Object.keys(one).some((key) => !['host', 'port'].includes(key)));
        expect(withLoginOf(withoutSameLogin(one, other), other)).toEqual(one);
      }),
    );
  });

  it('is left out where it is the same, and only there', () => {
    const own = { host: 'a', privateKey: 'key' };
    expect(withoutSameLogin({ host: 'b', port: 2222, privateKey: 'key' }, own)).toEqual({ host: 'b', port: 2222 });
    expect(withoutSameLogin({ host: 'b', privateKey: 'other' }, own)).toEqual({ host: 'b', privateKey: 'other' });
    const more = { host: 'b', privateKey: 'key', sudoPassword: 'pass' };
    expect(withoutSameLogin(more, own)).toEqual(more);
  });

  it('changes nothing in a connection if neither has a login', () => {
    expect(withoutSameLogin({ port: 22, password: undefined }, {})).toEqual({ port: 22, password: undefined });
  });
});
