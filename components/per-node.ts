/**
 * Declares the resources that an environment has for each node at less cost. For each input and output, the SDK keeps about
 * 10 KB of promises and stack traces, which is most of the program's time and memory in a large swarm.
 */
import * as pulumi from '@pulumi/pulumi';
import { withEmptyPartsNamed } from '../provider/host/empty-parts';
import { isLater } from './later';

/** The outputs that the components read, by type. An environment doesn't expose these resources, so nobody reads others. */
const USED_OUTPUTS: Readonly<Record<string, readonly string[]>> = {
  'swarm:index:HostKey': ['hostKey'],
  'swarm:index:Host': [],
  'swarm:index:Engine': [],
  'swarm:index:Node': ['nodeId'],
};

/** Runs `declare` without stack traces, and leaves unused outputs out of its resource objects. The state has them all. */
export function declarePerNode<T>(declare: () => T): T {
  // In tests with Pulumi's mocks, there is no stack resource.
  if (process.env.SWARM_DEBUG || !pulumi.runtime.getStackResource()) return declare();
  let isDeclaring = true;
  pulumi.runtime.registerStackTransformation((args) => (isDeclaring ? withFewerProperties(args) : undefined));
  // oxlint-disable-next-line typescript/unbound-method -- it is only put back
  const { stackTraceLimit, prepareStackTrace } = Error;
  // With a limit of 0, V8 would still walk the stack.
  Object.assign(Error, { stackTraceLimit: undefined, prepareStackTrace: String });
  try {
    return declare();
  } finally {
    isDeclaring = false;
    Object.assign(Error, { stackTraceLimit, prepareStackTrace });
  }
}

/** The SDK takes the properties without a value for outputs. */
const withFewerProperties: pulumi.ResourceTransformation = ({ type, props, opts }) => {
  const used = USED_OUTPUTS[type];
  if (!used) return undefined;
  const kept = Object.entries(props).filter(([name, value]) => value !== undefined || used.includes(name));
  const fewer = Object.fromEntries(kept);
  return { props: type === 'swarm:index:Host' ? withEmptyPartsNamed(fewer) : fewer, opts };
};

/** A component that exists for each node. */
export class PerNodeComponent extends pulumi.ComponentResource {
  /** Without outputs, the request only marks the component as done in Pulumi's display, which a preview doesn't show. */
  protected override registerOutputs(
    outputs: pulumi.Inputs | Promise<pulumi.Inputs> | pulumi.Output<pulumi.Inputs> = {},
  ): void {
    const isEmpty = !isLater(outputs) && Object.values(outputs).every((value) => value === undefined);
    if (!isEmpty || !pulumi.runtime.isDryRun()) super.registerOutputs(outputs);
  }
}
