export * from './applications';
export type { ComposeSpecificationArgs } from './specification';
export * from './stack';
