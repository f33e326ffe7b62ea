/**
 * A swarm of version 0.2.0 gets this version.
 * @steps
 */
import { LabMachines } from '../../support/existing';
import { testUpgradeFrom } from '../../support/released/upgrade-steps';

testUpgradeFrom('0.2.0', 'a5065711', LabMachines.withDocker('upgradebuilt', '10.215.0', '22 6379', 768));
