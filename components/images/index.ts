export * from './builder';
export * from './image';
export * from './on-nodes';
export * from './promoted';
