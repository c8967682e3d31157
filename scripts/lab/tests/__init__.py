"""Tests of the scripts, the packages and the deployment."""
