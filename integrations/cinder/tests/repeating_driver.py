"""A back end for the system test, in which Cinder's calls happen twice."""

import functools
from typing import Any, Callable

from ashlar_cinder.driver import AshlarDriver

OPERATIONS = """
    create_volume create_cloned_volume create_volume_from_snapshot delete_volume extend_volume retype
    create_snapshot delete_snapshot revert_to_snapshot initialize_connection terminate_connection
    create_group_snapshot manage_existing unmanage manage_existing_snapshot unmanage_snapshot
""".split()


class RepeatingDriver(AshlarDriver):
    """Fails an operation whose repetition fails or has another result."""


def _twice(operation: Callable[..., Any]) -> Callable[..., Any]:
    @functools.wraps(operation)
    def repeated(*args: Any, **kwargs: Any) -> Any:
        first = operation(*args, **kwargs)
        second = operation(*args, **kwargs)
        if first != second:
            raise AssertionError(f"{operation.__name__} returned {first}, and then {second}")
        return second

    return repeated


for _name in OPERATIONS:
    setattr(RepeatingDriver, _name, _twice(getattr(AshlarDriver, _name)))
