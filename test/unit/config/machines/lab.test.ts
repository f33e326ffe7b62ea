import { labProblems } from '../../../../config/lab';
import { lab, nodes } from '../../../support/complaints';
import { makeHome, readYaml, removeHome } from '../../../support/environment-file';

let home: string;
beforeAll(() => {
  home = makeHome({
    'lab/labs/dev/machines/node1/addresses': '10.77.0.11 127.77.0.11\n',
    'lab/labs/dev/machines/node2.partial/addresses': '10.77.0.12 127.77.0.12\n',
  });
});
afterAll(() => {
  removeHome(home);
});

const problems = (name: string, address: string, machines = '{ kind: uml }') =>
  labProblems(readYaml(lab({ machines, ...nodes(`name: ${name}, role: manager, address: ${address}`) }), home));

describe('a machine of the lab', () => {
  it('that is there already stays as it is', () => {
    expect(problems('node1', '10.77.0.11')).toEqual([]);
  });

  it('can be replaced by one at another address', () => {
    expect(problems('alpha', '10.77.0.12')).toEqual([]);
  });

  it('can’t be renamed, which the preview says', () => {
    expect(problems('alpha', '10.77.0.11')).toEqual([
      {
        path: 'nodes',
        message:
          "alpha can't have the address 10.77.0.11: the lab machine node1 has it, and lab machines can't " +
          'be renamed; give alpha another address, or keep the name node1',
      },
    ]);
  });

  it('of another lab causes no conflict', () => {
    expect(problems('alpha', '10.77.0.11', '{ kind: uml, lab: other }')).toEqual([]);
  });
});
