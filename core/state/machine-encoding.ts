/** The state encoding of machines: a login that several machines share is only stored for the first of them. */
import { isRecord } from '../records';
import { isSameLogin, withLoginOf, withoutLogin } from '../ssh/login';
import { type PropertyMap, type Value, type StateEncoding } from './values';

/** Exists in the state only: name of the machine with the same login. */
const LOGIN_OF = 'loginOf';

type Machine = PropertyMap & { connection: PropertyMap };

export const machineEncoding: StateEncoding = {
  encode(properties) {
    return withMachines(properties, (machine, first) =>
      machine !== first && isSameLogin(machine.connection, first.connection)
        ? { ...machine, connection: withoutLogin(machine.connection), [LOGIN_OF]: first.name }
        : machine,
    );
  },

  decode(properties) {
    return withMachines(properties, ({ [LOGIN_OF]: other, ...machine }, first) =>
      other === undefined ? machine : { ...machine, connection: withLoginOf(machine.connection, first.connection) },
    );
  },
};

function withMachines(properties: PropertyMap, change: (machine: Machine, first: Machine) => PropertyMap): PropertyMap {
  const { machines } = properties;
  const first = Array.isArray(machines) ? machines[0] : undefined;
  if (!Array.isArray(machines) || !isMachine(first)) return properties;
  return { ...properties, machines: machines.map((one) => (isMachine(one) ? change(one, first) : one)) };
}

function isMachine(value: Value | undefined): value is Machine {
  return isRecord(value) && isRecord(value.connection);
}
