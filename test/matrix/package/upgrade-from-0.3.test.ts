/**
 * A swarm of version 0.3.0 gets this version.
 * @steps
 */
import { LabMachines } from '../../support/existing';
import { testUpgradeFrom } from '../../support/released/upgrade-steps';

testUpgradeFrom('0.3.0', '0f8d9b6f', LabMachines.withDocker('upgradeprev', '10.226.0', '22 6379', 768));
