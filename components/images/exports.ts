/** Exports of `pulumi-swarm/components/images`. */
export { ImageBuilder, type ImageBuilderArgs, type ImageHost } from './builder';
export { Image, type ImageArgs } from './image';
