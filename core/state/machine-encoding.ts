/**
 * Shortens the input `machines` of Preflight and Guest in the state. A machine with the same login as the first machine
 * is stored without its login, and with `loginOf: <name of the first>`. Decoding copies the login back.
 */
import { isRecord } from '../records';
import { isSameLogin, withLoginOf, withoutLogin } from '../ssh/login';
import { type PropertyMap, type Value, type StateEncoding } from './values';

/** Exists in the state only: name of the machine with the same login. */
const LOGIN_OF = 'loginOf';

type Machine = PropertyMap & { connection: PropertyMap };

export const machineEncoding: StateEncoding = {
  encode(properties) {
    return mapMachines(properties, (machine, first) =>
      machine !== first && isSameLogin(machine.connection, first.connection)
        ? { ...machine, connection: withoutLogin(machine.connection), [LOGIN_OF]: first.name }
        : machine,
    );
  },

  decode(properties) {
    return mapMachines(properties, ({ [LOGIN_OF]: loginOwner, ...machine }, first) =>
      loginOwner === undefined
        ? machine
        : { ...machine, connection: withLoginOf(machine.connection, first.connection) },
    );
  },
};

/** Applies `change` to each of `machines`, which also gets the first machine of the list. */
function mapMachines(properties: PropertyMap, change: (machine: Machine, first: Machine) => PropertyMap): PropertyMap {
  const { machines } = properties;
  const first = Array.isArray(machines) ? machines[0] : undefined;
  if (!Array.isArray(machines) || !isMachine(first)) return properties;
  return {
    ...properties,
    machines: machines.map((machine) => (isMachine(machine) ? change(machine, first) : machine)),
  };
}

function isMachine(value: Value | undefined): value is Machine {
  return isRecord(value) && isRecord(value.connection);
}
