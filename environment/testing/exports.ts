/** Exports of `pulumi-swarm/testing`: unit tests of programs, without Pulumi's engine and without machines. */
export type { ServiceModel } from '../../core/compose/model';
export { type MockedNode, type MockedResource, type OwnMocks, type RunOptions, SwarmMocks } from './mocks';
export type { MockedPin, MockedPort, MockedSite } from './stacks';
