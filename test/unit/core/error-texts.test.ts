import { StepError } from '../../../core/errors';
import { logExcerpt } from '../../../core/text/log-excerpt';

it('a refusal begins with what is wrong', () => {
  const parts = {
    subject: 'stack kv',
    step: 'deploying it',
    outcome: 'no service was changed',
    cause: 'kv_db has no data',
    fix: 'restore it',
  };
  expect(new StepError(parts).inLines).toBe(
    'stack kv: kv_db has no data\n  while deploying it (no service was changed)\n  fix: restore it',
  );
});

it('a step whose words end with a bracket is no refusal', () => {
  const error = new StepError({ subject: 'n1', step: 'waiting for 2 task(s)', cause: 'no answer' });
  expect(error.inLines).toBe('n1: waiting for 2 task(s) failed: no answer');
});

describe('the quoted log', () => {
  const frames = Array<string>(20).fill('    at Connection.onError (connection.js:1)');

  it.each([
    [
      'MongoServerError: Authentication failed.',
      ["  labels: Set(1) { 'HandshakeError' }", '}', '', 'Node.js v20.19.2'],
    ],
    ['Caused by: java.net.ConnectException: refused', ['\t... 12 more']],
    ['panic: no database', ['main.main()', '\t/app/main.go:5 +0x25']],
  ])('has the line "%s" from above its stack trace, with the first frame', (error, end) => {
    const lines = ['ERROR: an earlier one', error, ...frames, ...end];
    expect(logExcerpt(`${lines.join('\n')}\n`)).toEqual([error, frames[0], '…', ...lines.slice(-5)]);
  });

  it.each([
    ['they have the error', ['ERROR: an earlier one', ...frames, 'KeyError: URL']],
    ['there is no error', ['starting', ...frames]],
    ['there are none', []],
  ])('has only the last lines if %s', (_, lines) => {
    expect(logExcerpt(lines.join('\n'))).toEqual(lines.slice(-5));
  });
});
