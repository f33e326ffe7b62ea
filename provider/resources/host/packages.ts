import { packageManagerScript } from '../../../core/hosts/package-manager';
import { type HostScript } from '../../../core/hosts/script';
import missingPackages from './scripts/missing-packages.sh';
import script from './scripts/packages.sh';

/**
 * Returns the script that installs the missing ones of these packages on a host. It removes no package.
 * @param names at least one; if a package has different names in apt and dnf, both, separated by a space
 */
export function packages(names: readonly string[]): HostScript {
  return {
    script: packageManagerScript + missingPackages + script,
    variables: { HOST_PACKAGES: [...new Set(names)].join('\n') },
  };
}
