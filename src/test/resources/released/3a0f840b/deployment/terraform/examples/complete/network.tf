# Three private subnets with one NAT gateway. If its zone fails, etcd keeps running, but no member is replaced.

data "aws_availability_zones" "all" {
  exclude_zone_ids = ["use1-az3"] # it has no current instance types

  filter {
    name   = "zone-type"
    values = ["availability-zone"]
  }
}

resource "aws_vpc" "main" {
  cidr_block = "10.60.0.0/16"
  tags       = merge(local.tags, { Name = var.name })
}

resource "aws_subnet" "private" {
  count = 3

  vpc_id            = aws_vpc.main.id
  cidr_block        = cidrsubnet(aws_vpc.main.cidr_block, 4, count.index)
  availability_zone = data.aws_availability_zones.all.names[count.index]
  tags              = local.tags

  lifecycle {
    ignore_changes = [availability_zone] # a new zone of the region must not replace a subnet
  }
}

resource "aws_subnet" "public" {
  vpc_id            = aws_vpc.main.id
  cidr_block        = cidrsubnet(aws_vpc.main.cidr_block, 4, 3)
  availability_zone = aws_subnet.private[0].availability_zone
  tags              = local.tags
}

resource "aws_internet_gateway" "main" {
  vpc_id = aws_vpc.main.id
  tags   = local.tags
}

resource "aws_route_table" "public" {
  vpc_id = aws_vpc.main.id
  tags   = local.tags

  route {
    cidr_block = "0.0.0.0/0"
    gateway_id = aws_internet_gateway.main.id
  }
}

resource "aws_route_table_association" "public" {
  subnet_id      = aws_subnet.public.id
  route_table_id = aws_route_table.public.id
}

resource "aws_eip" "nat" {
  tags = local.tags
}

resource "aws_nat_gateway" "main" {
  subnet_id     = aws_route_table_association.public.subnet_id
  allocation_id = aws_eip.nat.id
  tags          = local.tags
}

resource "aws_route_table" "private" {
  vpc_id = aws_vpc.main.id
  tags   = local.tags

  route {
    cidr_block     = "0.0.0.0/0"
    nat_gateway_id = aws_nat_gateway.main.id
  }
}

# Backups and software pass this free endpoint instead of the NAT gateway.
resource "aws_vpc_endpoint" "s3" {
  vpc_id          = aws_vpc.main.id
  service_name    = "com.amazonaws.${aws_vpc.main.region}.s3"
  route_table_ids = [aws_route_table.private.id]
  tags            = local.tags
}

resource "aws_route_table_association" "private" {
  count = length(aws_subnet.private)

  subnet_id      = aws_subnet.private[count.index].id
  route_table_id = aws_route_table.private.id

  depends_on = [aws_vpc_endpoint.s3]
}
