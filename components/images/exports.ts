/** Exports of `pulumi-swarm/components/images`. */
export { ImageBuilder, type ImageBuilderArgs } from './builder';
export { Image, type ImageArgs } from './image';
