# Uploads the two archives that ./prepare puts here. Nodes install from this bucket, so that a new node requires no other download.

locals {
  checksums = { for name in ["etcd-aws", "etcd"] : name => filesha256("${path.module}/${name}.tar.gz") }
  software  = { for name, object in aws_s3_object.software : name => { url = "s3://${object.bucket}/${object.key}", sha256 = local.checksums[name] } }
}

resource "aws_s3_bucket" "software" {
  bucket_prefix = "${var.name}-files-"
  tags          = local.tags
}

resource "aws_s3_object" "software" {
  for_each = local.checksums

  bucket = aws_s3_bucket.software.bucket
  key    = "${each.key}-${each.value}.tar.gz"
  source = "${path.module}/${each.key}.tar.gz"

  # The old archive stays until the group has the new launch template.
  lifecycle {
    create_before_destroy = true
  }
}
