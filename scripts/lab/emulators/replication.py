"""S3's replication of a stack's backup, by its user guide. It copies only new files, and never repeats a copy that was denied."""

from collections.abc import Mapping
from typing import Any

from moto.s3.models import FakeKey, s3_backends

from emulators.account_server import ACCOUNT
from emulators.encryption import Encryption
from emulators.role_policy import Access
from test_templates import Rendering

Statements = list[dict[str, Any]]


class Replication:
    def __init__(self) -> None:
        self.seen: set[object] = set()  # versions and delete markers
        self.forbidden: set[str] = set()  # the actions that a policy of the organization denies
        self.denied: list[Access] = []

    def catch_up(self, bucket: str, stack: Rendering, key_policies: Mapping[str, Statements]) -> None:
        """A key that has no policy here leaves the decision to the role."""
        s3, properties = s3_backends[ACCOUNT]["aws"], stack.resources["SnapshotBucket"]["Properties"]
        files = list(s3.buckets[bucket].keys.lists()) if bucket in s3.buckets else []
        new = [(file, version) for file, versions in files for version in versions if version not in self.seen]
        self.seen.update(version for _, version in new)
        role = [each for policy in stack.of_type("AWS::IAM::RolePolicy").values() if policy["RoleName"] == "<CopyRole>" for each in policy["PolicyDocument"]["Statement"]]
        for rule in properties.get("ReplicationConfiguration", {}).get("Rules", []):
            copy = rule["Destination"]["Bucket"].removeprefix("arn:aws:s3:::")
            for file, version in new:
                if not isinstance(version, FakeKey):  # A delete marker needs no key.
                    if self.allows([Access("s3:ReplicateDelete", f"arn:aws:s3:::{copy}/{file}")], role, {}) and copy in s3.buckets:
                        s3.delete_object(copy, file)
                elif "SourceSelectionCriteria" in rule:  # Otherwise S3 leaves encrypted files out, and reports nothing.
                    of_keys = Encryption.of(bucket, properties).to_replicate(file, copy, rule["Destination"]["EncryptionConfiguration"]["ReplicaKmsKeyID"])
                    is_copied = self.allows([Access("s3:ReplicateObject", f"arn:aws:s3:::{copy}/{file}"), *of_keys], role, key_policies) and copy in s3.buckets
                    version.set_metadata({"x-amz-replication-status": "COMPLETED" if is_copied else "FAILED"})
                    if is_copied:
                        s3.put_object(copy, file, version.value)

    def allows(self, needs: list[Access], role: Statements, key_policies: Mapping[str, Statements]) -> bool:
        """A key's policy names the role's account, so the role needs its own permission, too."""
        for_account = {key: [each for each in policy if each["Principal"] == {"AWS": ACCOUNT}] for key, policy in key_policies.items()}
        allowed = [each for each in needs if each.is_allowed_in(role) and each.is_allowed_in(for_account.get(each.resource, role))]
        lacking = [each for each in needs if each not in allowed or each.action in self.forbidden]
        self.denied += lacking
        return not lacking
