/** The volumes of a simulated machine. */
import { type ApiVolume } from '../../../../core/docker/types';
import { type Folder } from './file-tree';

export const DOCKER_ROOT = '/var/lib/docker';

/** Volumes by name. Each has a folder among the machine's files, which comes and goes with it. */
export class Volumes extends Map<string, ApiVolume> {
  /** @param isAssumedFilled returns true for a volume that counts as having files although no test has written any */
  constructor(
    private readonly files: Folder,
    private readonly isAssumedFilled: (name: string) => boolean,
  ) {
    super();
  }

  override set(name: string, volume: ApiVolume): this {
    if (!/^[\da-f]{64}$/.test(name)) this.folderOf(name).hasAssumedFiles = () => this.isAssumedFilled(name);
    return this.setEmpty(name, volume);
  }

  /** Adds a volume that only has the files that are written to it. */
  setEmpty(name: string, volume: ApiVolume): this {
    this.folderOf(name);
    return super.set(name, volume);
  }

  override delete(name: string): boolean {
    this.files.remove(`${DOCKER_ROOT}/volumes/${name}`);
    return super.delete(name);
  }

  override clear(): void {
    for (const name of this.keys()) this.delete(name);
  }

  private folderOf(name: string): Folder {
    return this.files.makeFolder(volumeNamed(name).Mountpoint);
  }
}

export function volumeNamed(Name: string, Options: ApiVolume['Options'] = null): ApiVolume {
  return { Name, Driver: 'local', Mountpoint: `${DOCKER_ROOT}/volumes/${Name}/_data`, Options, Labels: null };
}
