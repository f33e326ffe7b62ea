/** Converts the mounts of a service to the Engine API's format. */
import type { ApiMount } from '../../docker/types';
import type { MountModel, TmpfsModel, VolumeModel } from '../model';
import { STACK_LABEL } from '../objects';

/** The stack that the mounts belong to, and its volumes. */
interface StackVolumes {
  stack: string;
  volumes: Readonly<Record<string, VolumeModel>>;
}

export function mountsOf(mounts: readonly MountModel[], stack: StackVolumes): ApiMount[] {
  return mounts.map((mount) => ({
    Type: mount.type,
    Source: mount.source,
    Target: mount.target,
    ReadOnly: mount.read_only || undefined,
    ...optionsOf(mount, stack),
  }));
}

function optionsOf(mount: MountModel, stack: StackVolumes): Partial<ApiMount> {
  if (mount.type === 'bind') return mount.bind ? { BindOptions: { Propagation: mount.bind.propagation } } : {};
  if (mount.type === 'tmpfs') return mount.tmpfs ? { TmpfsOptions: tmpfsOptions(mount.tmpfs) } : {};
  return mount.source === undefined ? {} : namedVolume(mount.source, mount, stack);
}

function tmpfsOptions({ size = 0, mode, exec }: TmpfsModel): object {
  return { SizeBytes: size || undefined, Mode: mode, Options: exec && [['exec']] };
}

function namedVolume(key: string, mount: MountModel, { stack, volumes }: StackVolumes): Partial<ApiMount> {
  const { name, external = false, driver, driver_opts = {}, labels } = volumes[key] ?? {};
  const options = { NoCopy: mount.volume?.nocopy, Subpath: mount.volume?.subpath };
  if (external) return { Source: name ?? key, VolumeOptions: options };
  const hasOptions = Object.keys(driver_opts).length > 0;
  const isDriven = driver !== undefined || hasOptions;
  return {
    Source: name ?? `${stack}_${key}`,
    VolumeOptions: {
      ...options,
      Labels: { ...labels, [STACK_LABEL]: stack },
      ...(isDriven && { DriverConfig: { Name: driver, Options: hasOptions ? driver_opts : undefined } }),
    },
  };
}
