import { StackReference } from '@pulumi/pulumi';
import { Application } from 'pulumi-swarm';

export const { endpoints } = new Application('shop', {
  target: new StackReference('organization/infra/production').requireOutput('target'),
  stacks: { shop: { compose: 'compose.yaml' } },
  https: { sites: { 'shop.example.org': 'shop_web:80' } },
});
