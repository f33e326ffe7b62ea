/** Exports of `pulumi-swarm/components/machines`. */
export { ContainerGroup, ContainerMachine, type ContainerGroupArgs, type ContainerMachineArgs } from './containers';
export {
  VirtualBoxGroup,
  VirtualBoxMachine,
  type VirtualBoxGroupArgs,
  type VirtualBoxImage,
  type VirtualBoxLogin,
  type VirtualBoxMachineArgs,
} from './virtualbox';
