import * as pulumi from '@pulumi/pulumi';
import { dropRegistrationMessages } from '../../../components/debug-messages';

it('drops the SDK’s messages about a registration, and keeps those of the program', async () => {
  await pulumi.runtime.setMocks({ newResource: () => ({ id: 'id', state: {} }), call: () => ({}) });
  const debug = jest.spyOn(pulumi.log, 'debug').mockResolvedValue();
  const register = (name: string) =>
    new Promise((resolve) => new pulumi.ComponentResource('test:index:Part', name).urn.apply(resolve));
  const about = (name: string) => debug.mock.calls.filter(([message]) => message.includes(name));
  await register('first');
  dropRegistrationMessages();
  await register('second');
  await pulumi.log.debug('second is there');
  expect(about('first').length).toBeGreaterThanOrEqual(3);
  expect(about('second')).toEqual([['second is there']]);
  debug.mockRestore();
});
