# Finds the secrets among a node's KEY=VALUE settings, for lib/secrets.lua. Every setting counts as a secret unless its
# name matches the regular expression `harmless`, or its value is a boolean or a number. A URL with credentials is always
# a secret. The variable `what` selects the output:
#   show     all settings, with "(left out)" in place of each secret
#   short    the names of the secrets that are too short to be redacted
#   secrets  each secret, and the parts of it that may appear in a log on their own

BEGIN { MINIMUM_LENGTH = 6 }

function hex_digit(character) {
  return index("0123456789ABCDEF", toupper(character)) - 1
}

# The parameters after the wide gap are local variables.
function percent_decode(text,    at, decoded, code) {
  while ((at = match(text, /%[0-9A-Fa-f][0-9A-Fa-f]/))) {
    code = 16 * hex_digit(substr(text, at + 1, 1)) + hex_digit(substr(text, at + 2, 1))
    decoded = decoded substr(text, 1, at - 1) sprintf("%c", code)
    text = substr(text, at + 3)
  }
  return decoded text
}

# \047 is a single quote.
function unquote(text) {
  if (text ~ /^\047.*\047$/ || text ~ /^".*"$/) return substr(text, 2, length(text) - 2)
  return text
}

function print_secret(text) {
  if (length(text) >= MINIMUM_LENGTH) print text
}

/^[A-Za-z_][A-Za-z_0-9.]*=/ {
  key = substr($0, 1, index($0, "=") - 1)
  value = unquote(substr($0, index($0, "=") + 1))

  # In scheme://user:password@host, the sensitive part is the password. Otherwise it is the whole value.
  has_credentials = match(value, /:\/\/[^\/]*@/)
  sensitive = value
  if (has_credentials) {
    credentials = substr(value, RSTART + 3, RLENGTH - 4)
    sensitive = substr(credentials, index(credentials, ":") + 1)
  }
  is_secret = (has_credentials || key !~ harmless) && value !~ /^(true|false|[0-9.]*)$/

  if (!is_secret) {
    if (what == "show") print key "=" value
  } else if (what == "show") {
    scheme = ""
    if (value ~ /^[a-z]+:\/\//) scheme = substr(value, 1, index(value, "/") + 1)
    print key "=" scheme "(left out)"
  } else if (what == "short") {
    if (length(sensitive) < MINIMUM_LENGTH) print key
  } else if (has_credentials) {
    print_secret(value)
    print_secret(sensitive)
    print_secret(percent_decode(sensitive))
  } else {
    print_secret(value)
    count = split(value, items, /[|, ]+/) # a list, such as several wallet keys
    for (i = 1; i <= count; i++) print_secret(items[i])
  }
}
