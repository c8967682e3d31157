"""The permissions for KMS that S3 needs from its caller, by S3's user guide on SSE-KMS, bucket keys and replication. moto checks none."""

from dataclasses import dataclass
from typing import Any, Self

from emulators.role_policy import Access


@dataclass(frozen=True)
class Encryption:
    """How the files of a bucket are encrypted."""

    bucket: str
    key: str
    has_bucket_key: bool

    @classmethod
    def of(cls, bucket: str, properties: dict[str, Any]) -> Self:
        (rule,) = properties["BucketEncryption"]["ServerSideEncryptionConfiguration"]
        return cls(bucket, rule["ServerSideEncryptionByDefault"]["KMSMasterKeyID"], rule.get("BucketKeyEnabled", False))

    def needs(self, file: str, *actions: str) -> list[Access]:
        subject = self.bucket if self.has_bucket_key else f"{self.bucket}/{file}"
        context = {"kms:ViaService": ["s3.us-east-1.amazonaws.com"], "kms:EncryptionContext:aws:s3:arn": [f"arn:aws:s3:::{subject}"]}
        return [Access(f"kms:{action}", self.key, context) for action in actions]

    def to_read(self, file: str) -> list[Access]:
        return self.needs(file, "Decrypt")

    def to_write(self, file: str) -> list[Access]:
        """An upload in parts also decrypts."""
        return self.needs(file, "GenerateDataKey", "Decrypt")

    def to_replicate(self, file: str, bucket: str, key: str) -> list[Access]:
        """A replica keeps the bucket key setting of its source, and S3 decrypts a bucket key to check it."""
        replica = Encryption(bucket, key, self.has_bucket_key)
        of_bucket_key = replica.needs(file, "GenerateDataKey", "Decrypt") if self.has_bucket_key else []
        return self.needs(file, "Decrypt", "GenerateDataKey") + replica.needs(file, "Encrypt") + of_bucket_key
