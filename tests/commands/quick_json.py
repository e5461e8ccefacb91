# The beginning of the tests' small servers. Each simulated start would spend most of its time in `import json`.
import _json


class json:
    """`loads` and `dumps`, from the module's part in C."""

    strict = True
    object_hook = object_pairs_hook = None
    parse_int = int
    parse_float = parse_constant = float

    @staticmethod
    def loads(text):
        try:
            return _json.make_scanner(json)(text if isinstance(text, str) else text.decode(), 0)[0]
        except StopIteration:
            raise ValueError(f"no JSON: {text!r}") from None

    @staticmethod
    def dumps(value):
        encode = _json.make_encoder(None, None, _json.encode_basestring_ascii, None, ": ", ", ", False, False, True)
        return "".join(encode(value, 0))
