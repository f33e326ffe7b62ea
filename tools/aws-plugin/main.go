// A plugin "aws" for the tests, where the official one can't be downloaded: Terraform's AWS provider behind Pulumi's
// bridge, as in the official one, but without its patches and only for the types that the project uses.
package main

import (
	"context"
	"log"
	"os"
	"path/filepath"

	"github.com/pulumi/pulumi/sdk/v3/go/common/tokens"

	"github.com/pulumi/pulumi-terraform-bridge/v3/dynamic/internal/shim/run"
	"github.com/pulumi/pulumi-terraform-bridge/v3/pkg/pf/proto"
	bridge "github.com/pulumi/pulumi-terraform-bridge/v3/pkg/pf/tfbridge"
	"github.com/pulumi/pulumi-terraform-bridge/v3/pkg/tfbridge"
)

// The version of @pulumi/aws, set by the linker.
var version string

func main() {
	ctx := context.Background()
	self, err := os.Executable()
	if err != nil {
		log.Fatal(err)
	}
	terraform, err := run.LocalProvider(ctx, filepath.Join(filepath.Dir(self), "terraform-provider-aws"))
	if err != nil {
		log.Fatal(err)
	}
	defer terraform.Close()

	bridge.Main(ctx, "aws", tfbridge.ProviderInfo{
		P:            proto.New(ctx, terraform),
		Name:         "aws",
		Version:      version,
		MetadataInfo: &tfbridge.MetadataInfo{Data: tfbridge.ProviderMetadata(nil)},
		Config:       fields{"default_tags": {MaxItemsOne: tfbridge.True()}},
		Resources:    resources(),
		DataSources: map[string]*tfbridge.DataSourceInfo{
			"aws_instance":      {Tok: "aws:ec2/getInstance:getInstance"},
			"aws_instances":     {Tok: "aws:ec2/getInstances:getInstances"},
			"aws_ssm_parameter": {Tok: "aws:ssm/getParameter:getParameter"},
		},
	}, bridge.ProviderMetadata{PackageSchema: []byte(`{"name":"aws"}`)})
}

type fields = map[string]*tfbridge.SchemaInfo

func resources() map[string]*tfbridge.ResourceInfo {
	all := map[string]*tfbridge.ResourceInfo{}
	for name, token := range map[string]tokens.Type{
		"aws_efs_file_system":                 "aws:efs/fileSystem:FileSystem",
		"aws_efs_mount_target":                "aws:efs/mountTarget:MountTarget",
		"aws_instance":                        "aws:ec2/instance:Instance",
		"aws_internet_gateway":                "aws:ec2/internetGateway:InternetGateway",
		"aws_key_pair":                        "aws:ec2/keyPair:KeyPair",
		"aws_lb":                              "aws:lb/loadBalancer:LoadBalancer",
		"aws_lb_listener":                     "aws:lb/listener:Listener",
		"aws_lb_target_group":                 "aws:lb/targetGroup:TargetGroup",
		"aws_lb_target_group_attachment":      "aws:lb/targetGroupAttachment:TargetGroupAttachment",
		"aws_network_interface_sg_attachment": "aws:ec2/networkInterfaceSecurityGroupAttachment:NetworkInterfaceSecurityGroupAttachment",
		"aws_route":                           "aws:ec2/route:Route",
		"aws_route_table":                     "aws:ec2/routeTable:RouteTable",
		"aws_route_table_association":         "aws:ec2/routeTableAssociation:RouteTableAssociation",
		"aws_security_group":                  "aws:ec2/securityGroup:SecurityGroup",
		"aws_subnet":                          "aws:ec2/subnet:Subnet",
		"aws_vpc":                             "aws:ec2/vpc:Vpc",
		"aws_vpc_security_group_egress_rule":  "aws:vpc/securityGroupEgressRule:SecurityGroupEgressRule",
		"aws_vpc_security_group_ingress_rule": "aws:vpc/securityGroupIngressRule:SecurityGroupIngressRule",
	} {
		all[name] = &tfbridge.ResourceInfo{Tok: token}
	}
	all["aws_key_pair"].Fields = fields{"key_name": tfbridge.AutoName("keyName", 255, "-")}
	all["aws_security_group"].Fields = fields{"name": tfbridge.AutoName("name", 255, "-")}
	all["aws_lb"].Fields = fields{"name": tfbridge.AutoName("name", 32, "-")}
	all["aws_lb_target_group"].Fields = fields{"name": tfbridge.AutoName("name", 32, "-")}
	return all
}
