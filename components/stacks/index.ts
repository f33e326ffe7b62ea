export * from './deployment';
export type { ComposeSpecificationArgs } from './specification';
export * from './stack';
