import { sudoFix } from '../../../core/ssh/errors/sudo-refusals';

describe('advice for a refusal of sudo', () => {
  it.each([
    ['sudo: a password is required', 'set the sudoPassword of user deploy'],
    ['sudo: interactive authentication is required', 'set the sudoPassword of user deploy'],
    [
      'Sorry, try again.\nsudo: no password was provided\nsudo: 1 incorrect password attempt',
      'correct the sudoPassword',
    ],
    [
      'sudo: Authentication failed, try again.\nsudo: interactive authentication is required',
      'correct the sudoPassword',
    ],
    ['deploy is not in the sudoers file.', 'allow user deploy to run all commands'],
    ["sudo: I'm sorry deploy. I'm afraid I can't do that", 'allow user deploy to run all commands'],
    ['sudo: Sorry, user deploy may not run sudo on node1.', 'allow user deploy to run all commands'],
    ['sudo: sorry, you must have a tty to run sudo', '`Defaults:deploy !requiretty`'],
    ['bash: line 1: sudo: command not found', 'install sudo'],
  ])('follows from %j', (stderr, fix) => {
    expect(sudoFix(stderr, 'deploy')).toContain(fix);
  });

  it('is not given for the failure of a command that sudo has run', () => {
    expect(sudoFix('sudo: unable to resolve host node1\napt-get: Authentication failed', 'deploy')).toBeUndefined();
  });
});
