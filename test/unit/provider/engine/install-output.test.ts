/** What is made of the words of package managers. */
import { installFailure, installProgress } from '../../../../provider/resources/engine/install-output';

describe('the output of apt', () => {
  it('is turned into progress lines', () => {
    expect(installProgress('Unpacking docker.io (26.1.5+dfsg1-9) ...')).toBe('unpacking docker.io');
    expect(installProgress('Setting up libc6:amd64 (2.41-12) ...')).toBe('setting up libc6');
    expect(installProgress('Get:3 file:/srv/packages ./ containerd 1.7.24~ds1-6 [23.4 MB]')).toBe(
      'downloading containerd',
    );
    expect(installProgress('Reading package lists...')).toBeUndefined();
  });

  it('is turned into a cause and a fix after a failure', () => {
    const noSpace = installFailure(
      'apt',
      'Unpacking docker.io\ndpkg: error processing archive x.deb: No space left on device\nE: Sub-process returned an error code',
    );
    expect(noSpace.cause).toContain('No space left on device');
    expect(noSpace.fix).toMatch(/free some space/);
    const mounted = installFailure(
      'apt',
      "Unpacking docker.io\ndpkg: error processing archive x.deb (--unpack):\n unable to make backup link of './usr/sbin/dockerd'\nE: Sub-process failed",
    );
    expect(mounted.cause).toContain("unable to make backup link of './usr/sbin/dockerd'");
    expect(installFailure('apt', 'no docker.io has version 99; available: 26.1.5').fix).toMatch(/choose a version/);
  });

  it('tells a repository that is not signed by its key from a missing one', () => {
    const unsigned = "E: The repository 'http://mirror.lan bookworm InRelease' is not signed.";
    expect(installFailure('apt', unsigned).fix).toMatch(/fingerprint and key/);
    const missing = "E: The repository 'http://mirror.lan plucky Release' does not have a Release file.";
    expect(installFailure('apt', missing).fix).toMatch(/address, suite and components/);
  });
});
