/** The resources of the provider `swarm`. */
export * from './arguments';
export * from './backup';
export * from './claim';
export * from './cluster';
export * from './connection';
export * from './engine';
export * from './host';
export * from './host-key';
export * from './key-pair';
export * from './node';
export * from './node-image';
export * from './preflight';
export * from './provider';
export * from './scheduler';
export * from './script';
export * from './stack';
export * from './static-address';
