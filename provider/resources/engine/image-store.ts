/**
 * Keeps the images that a machine has built when Docker switches its image store (the storage driver or containerd):
 * they are saved to a file before the switch, and loaded afterwards. Docker only sees the images of the store in use.
 * It pulls other images again, but no registry has the built ones, so their services would stop once all nodes have
 * switched.
 */
import { releaseOf } from '../../../core/engine/release';
import { StepError } from '../../../core/errors';
import { scriptCall } from '../../../core/ssh/script';
import { type SshConnection } from '../../../core/ssh/session';
import { type DaemonConfiguration } from '../../../operations/access/daemon';
import { BUILT_LABEL } from '../../../operations/images/transfer/store';
import { type OperationContext } from '../../protocol/resource';

/** Exists until the images are loaded. facts.sh reports it, so that the next run completes an interrupted change. */
const SAVED_IMAGES = '/var/lib/pulumi-swarm/built-images.tar';

/** The first version that keeps images in containerd unless it finds an older store. */
const CONTAINERD_SINCE = 29;

export interface StoreSettings {
  /** The version of the engine's package, or its beginning, such as `28.5`; undefined if unknown. */
  version?: string;
  daemon?: DaemonConfiguration | string;
}

/**
 * Returns true if the engine may use another image store after a change: daemon.json chooses another store, or Docker
 * goes from version 29 or later to an older or unknown one. An upgrade alone keeps the store. Source: moby 29,
 * daemon/image_store_choice.go.
 */
export function mayChangeStore(before: StoreSettings, after: StoreSettings): boolean {
  const majorOf = ({ version = '' }: StoreSettings): number => releaseOf(version)?.major ?? 0;
  return (
    choiceOf(before) !== choiceOf(after) || (majorOf(before) >= CONTAINERD_SINCE && majorOf(after) < CONTAINERD_SINCE)
  );
}

function choiceOf({ daemon }: StoreSettings): string {
  const file = typeof daemon === 'object' ? daemon : {};
  const features = file.features as Record<string, unknown> | undefined;
  return JSON.stringify([file['storage-driver'], features?.['containerd-snapshotter']]);
}

/**
 * Writes nothing if Docker sees no built images: after an interrupted switch, the existing file has their only copy.
 */
const SAVE = `set -e
images=$(docker image ls --filter label=${BUILT_LABEL} --filter dangling=false --format '{{.Repository}}:{{.Tag}}')
[ -n "$images" ] || exit 0
trap 'rm -f ${SAVED_IMAGES}.part' EXIT
umask 077
mkdir -p "$(dirname ${SAVED_IMAGES})"
docker save $images >${SAVED_IMAGES}.part
sync ${SAVED_IMAGES}.part
mv ${SAVED_IMAGES}.part ${SAVED_IMAGES}`;

const LOAD = `[ ! -e ${SAVED_IMAGES} ] || { docker load --quiet --input ${SAVED_IMAGES} && rm ${SAVED_IMAGES}; }`;

const ACTIONS = {
  save: {
    script: SAVE,
    step: 'saving its built images before switching the image store',
    outcome: 'nothing was changed',
    fix: `make room for ${SAVED_IMAGES}, or remove old versions with \`docker image rm\``,
  },
  load: {
    script: LOAD,
    step: 'loading its built images into the new image store',
    fix: `make room for them and run it again; or remove ${SAVED_IMAGES} and run \`up\` with --refresh, which builds them`,
  },
};

/** Saves the built images to a file, or loads and removes that file if there is one. Needs a running engine. */
export async function saveOrLoadImages(
  ssh: SshConnection,
  action: keyof typeof ACTIONS,
  timeoutSeconds: number,
  context: OperationContext,
): Promise<void> {
  const { script, ...failure } = ACTIONS[action];
  const { step } = failure;
  context.status(`${action === 'save' ? 'saving' : 'loading'} its built images`);
  const { command, stdin } = scriptCall({ shell: 'sh', text: script });
  const { code, stderr } = await ssh.exec(command, { stdin, step, timeoutSeconds, signal: context.signal });
  if (code !== 0) throw new StepError({ subject: ssh.machine, ...failure, cause: stderr });
}
