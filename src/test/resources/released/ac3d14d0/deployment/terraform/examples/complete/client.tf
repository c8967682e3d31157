# One proxy: a machine on which applications reach the cluster at 127.0.0.1:2379.

resource "aws_iam_role" "client" {
  name_prefix = "${var.name}-client-"
  assume_role_policy = jsonencode({
    Version   = "2012-10-17"
    Statement = [{ Effect = "Allow", Principal = { Service = "ec2.amazonaws.com" }, Action = "sts:AssumeRole" }]
  })
  tags = local.tags
}

resource "aws_iam_role_policy" "client" {
  role   = aws_iam_role.client.name
  name   = "etcd-aws"
  policy = module.etcd.proxy_policy
}

resource "aws_iam_instance_profile" "client" {
  name_prefix = "${var.name}-client-"
  role        = aws_iam_role_policy.client.role
  tags        = local.tags
}

resource "aws_security_group" "client" {
  name_prefix = "${var.name}-proxy-"
  description = "etcd proxies of ${var.name}"
  vpc_id      = aws_vpc.main.id
  tags        = local.tags

  egress {
    description = "HTTPS to AWS"
    protocol    = "tcp"
    from_port   = 443
    to_port     = 443
    cidr_blocks = ["0.0.0.0/0"]
  }
}

resource "aws_instance" "client" {
  ami                         = module.etcd.image_id
  instance_type               = var.architecture == "arm64" ? "t4g.small" : "t3.small"
  subnet_id                   = aws_route_table_association.private[0].subnet_id
  vpc_security_group_ids      = [aws_security_group.client.id, module.etcd.client_security_group_id]
  iam_instance_profile        = aws_iam_instance_profile.client.name
  user_data                   = module.etcd.proxy_user_data
  user_data_replace_on_change = true
  tags                        = merge(local.tags, { Name = "${var.name}-client" })

  metadata_options {
    http_tokens = "required"
  }

  root_block_device {
    encrypted   = true
    volume_size = 10
  }
}
