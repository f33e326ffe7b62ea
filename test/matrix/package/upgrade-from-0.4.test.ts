/**
 * A swarm of version 0.4.0 gets this version.
 * @steps
 */
import { LabMachines } from '../../support/existing';
import { testUpgradeFrom } from '../../support/released/upgrade-steps';

testUpgradeFrom('0.4.0', 'eeedd1f2', LabMachines.withDocker('upgradefour', '10.228.0', '22 6379', 768));
