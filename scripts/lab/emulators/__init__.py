"""What the tests and benchmarks run against: AWS, machines, and stand-ins for single programs."""
