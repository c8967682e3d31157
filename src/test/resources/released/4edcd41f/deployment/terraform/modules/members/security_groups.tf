resource "aws_security_group" "members" {
  name_prefix = "${var.name}-peer-"
  description = "Members of the etcd cluster ${var.name}"
  vpc_id      = var.vpc_id
  tags        = merge(local.tags, { Name = "${var.name}-peer" })
}

resource "aws_security_group" "clients" {
  name_prefix = "${var.name}-client-"
  description = "Clients of the etcd cluster ${var.name}"
  vpc_id      = var.vpc_id
  tags        = merge(local.tags, { Name = "${var.name}-client" })
}

locals {
  # Each connection to the members needs a rule at both ends.
  connections = {
    clients = { source = aws_security_group.clients.id, last_port = 2379, description = "etcd for clients" }
    members = { source = aws_security_group.members.id, last_port = 2380, description = "etcd and etcd-aws between members" }
  }
}

resource "aws_vpc_security_group_egress_rule" "etcd" {
  for_each = local.connections

  security_group_id            = each.value.source
  referenced_security_group_id = aws_security_group.members.id
  ip_protocol                  = "tcp"
  from_port                    = 2379
  to_port                      = each.value.last_port
  description                  = each.value.description
  tags                         = local.tags
}

resource "aws_vpc_security_group_ingress_rule" "etcd" {
  for_each = local.connections

  security_group_id            = aws_security_group.members.id
  referenced_security_group_id = each.value.source
  ip_protocol                  = "tcp"
  from_port                    = 2379
  to_port                      = each.value.last_port
  description                  = each.value.description
  tags                         = local.tags
}

# 2381 is etcd's, and 2382 is that of etcd-aws.
resource "aws_vpc_security_group_ingress_rule" "metrics" {
  count = var.monitoring == null ? 0 : 1

  security_group_id            = aws_security_group.members.id
  referenced_security_group_id = var.monitoring.security_group_id
  ip_protocol                  = "tcp"
  from_port                    = 2381
  to_port                      = 2382
  description                  = "Metrics"
  tags                         = local.tags
}

resource "aws_vpc_security_group_egress_rule" "aws" {
  security_group_id = aws_security_group.members.id
  cidr_ipv4         = "0.0.0.0/0"
  ip_protocol       = "tcp"
  from_port         = 443
  to_port           = 443
  description       = "HTTPS to AWS"
  tags              = local.tags
}

# This rule allows nothing. Its tags_all shows the provider's default_tags in every plan, as long as its own tags are constant.
# The data source aws_default_tags would be unknown if the module's block has depends_on, and for_each would then fail.
resource "aws_vpc_security_group_egress_rule" "placeholder" {
  security_group_id = aws_security_group.clients.id
  cidr_ipv4         = "127.0.0.1/32"
  ip_protocol       = "icmp"
  from_port         = -1
  to_port           = -1
  description       = "Placeholder rule"
  tags              = { "etcd-aws:placeholder" = "true" }
}
