#!/usr/bin/env python3
"""Recompute the rows of the first page, Table 3 and the cautions from exported files, without Tavolo.

    tavolo export --format zip -o tavolo-data.zip
    unzip tavolo-data.zip && cd data
    python3 PATH/TO/examples/recompute.py

It prints each figure beside the exported one, and ends with status 1 if any differ. Of departments on other servers
(received.csv) it recomputes the role in Table 3 from their signed row of plans, and takes the rest as signed.
docs/rules/figures.md has the definitions.
"""
from collections import defaultdict
import csv
from datetime import date, datetime, timedelta
from fractions import Fraction
from math import comb, sqrt
import os
import sys

RANKS = ["none", "consultative", "decisive"]
MATTERS = ["plans", "service", "group"]
ANSWERS = ["granted", "granted_in_part", "refused", "questions_answered", "waiting", "unanswered", "passed_on"]
ALL_DEPARTMENTS = 135  # in Italy, for the interval of a finite population
LEAST = 3  # decisions for a median
LEAST_CASES = 5  # for a share in a caution
RARELY = Fraction(1, 40)  # a count that chance explains less often can be a caution
HIDDEN = "*"
VOUCHING = ["confirmed_by_users", "in_approved_minutes", "on_note_takers_word"]
Z = 1.959964  # 95 %


def read(name):
    with open(name, encoding="utf-8-sig", newline="") as f:
        return list(csv.DictReader(f))


def by_department(name):
    return grouped(read(name + ".csv") if os.path.exists(name + ".csv") else [], lambda r: r["workspace"])


def italian_day(moment):
    """Summer time lasts from the last Sunday of March to that of October, at 01:00 UTC."""
    at = datetime.fromisoformat(moment[:19])
    start, end = (last - timedelta(last.isoweekday() % 7) for last in (datetime(at.year, month, 31, 1) for month in (3, 10)))
    return (at + timedelta(hours=2 if start <= at < end else 1)).date()


def median(roles):
    """The highest role that the users had in at least half of the decisions."""
    if len(roles) < LEAST or 2 * roles.count("other") >= len(roles):
        return "other"
    return next((r for r in ("decisive", "consultative") if 2 * reaching(roles, r) >= len(roles)), "none")


def reaching(roles, role):
    return sum(x in RANKS and RANKS.index(x) >= RANKS.index(role) for x in roles)


def wilson(n, base):
    share, square = n / base, Z * Z / base
    middle, half = share + square / 2, Z * sqrt(share * (1 - share) / base + square / base / 4)
    return [100 * max(0, (middle - half) / (1 + square)), 100 * min(1, (middle + half) / (1 + square))]


def exceeds(n, base, ordinary):
    """Whether cases that each occur at an ordinary rate are rarely so many."""
    hits, of = ordinary.numerator, ordinary.denominator
    return Fraction(sum(comb(base, k) * hits**k * (of - hits)**(base - k) for k in range(n, base + 1)), of**base) < RARELY


def threshold(reaches_line, ordinary, least=LEAST_CASES):
    return lambda n, base: base >= least and reaches_line(n, base) and exceeds(n, base, Fraction(ordinary))


many_lapses = threshold(lambda n, base: 3 * n >= base, "1/5")
many_weak_votes = threshold(lambda n, base: 2 * n >= base, "1/5")
many_exclusions = threshold(lambda n, base: n >= LEAST, "1/20", LEAST)


def counted(rows):
    return [r["role"] for r in rows if r["counted"] == "yes"]


def grouped(rows, key):
    groups = defaultdict(list)
    for row in rows:
        groups[key(row)].append(row)
    return groups


def session(vote):
    return vote["full_id"].rsplit(":", 1)[0]


def has(trait):
    return lambda vote: trait in vote["traits"].split()


def was_asked_about(vote, visits, answer):
    """Whether a visit with this answer can cover the decision. The files do not say which was recorded first."""
    def covers(visit):
        day = date.fromisoformat(visit["visited_on"])
        in_twelve_months = day - timedelta(366) <= italian_day(vote["closed_at"]) <= day
        return in_twelve_months and vote["full_id"].startswith(visit["initiative"] + ":")

    return any(visit.get(vote["matter"] + "_as_recorded") == answer and covers(visit) for visit in visits)


def confirmable(votes, visits):
    """How many of these roles service users can have confirmed. The files do not say which they did."""
    def can_be_confirmed(v):
        took_answers = has("agreement")(v) and v["origin"] == "held_here"
        was_visited = was_asked_about(v, visits, "yes") if v["matter"] else bool(visits)
        return v["questioned"] == "no" and (has("own_ballots")(v) or took_answers or was_visited)

    return sum(map(can_be_confirmed, votes))


def vouching(votes, visits, exported):
    """The decisive roles that users confirmed, that stand in approved minutes, and that rest on the note-taker's word.

    Answers about agreements are secret, so the exported numbers say how many were confirmed, within what the rows allow.
    """
    decisive = [v for v in votes if v["role"] == "decisive"]

    def unconfirmed(among, name):
        return min(max(int(exported[name]), len(among) - confirmable(among, visits)), len(among))

    approved = unconfirmed(list(filter(has("minutes_approved"), decisive)), "in_approved_minutes")
    word = unconfirmed([v for v in decisive if not has("minutes_approved")(v)], "on_note_takers_word")
    return len(decisive) - approved - word, approved, word


def first_page_row(votes, visits, exported):
    """A row of matters.csv, from the votes on its matter. The confirmed totals are as exported, within what these allow."""
    roles = [v["role"] for v in votes]
    parts = grouped(votes, lambda v: "questioned" if v["questioned"] == "yes" else v["role"])
    row = {"included": len(votes), "role": median(roles) if len(votes) >= LEAST else ""}
    for kind in RANKS + ["other", "questioned"]:
        row["n_" + kind] = len(parts[kind])
    for role in ("decisive", "consultative"):
        row["confirmed_" + role] = min(int(exported["confirmed_" + role]), confirmable(parts[role], visits))

    if not votes:
        row["word"] = "nothing"
    elif exported["word"] == "questioned" and any(was_asked_about(v, visits, "no") for v in votes):
        row["word"] = "questioned"
    elif len(votes) < LEAST:
        row["word"] = "too_few"
    elif 2 * row["n_questioned"] >= len(votes):
        row["word"] = "questioned"
    elif row["role"] == "decisive" and 2 * row["confirmed_decisive"] <= roles.count("decisive"):
        row["word"] = "not_confirmed"
    else:
        row["word"] = row["role"]
    return row


def compare_first_pages(decisions, compare):
    """Returns each department's roles in its row of plans, and that row's word. decisions are its rows of roles.csv."""
    votes, visits, matters = (by_department(name) for name in ("votes", "visits", "matters"))
    own, exported, plans, in_rows, listed = {}, {}, {}, [], []
    for w, rows in decisions.items():
        on = grouped(votes[w], lambda v: v["matter"])
        for row in matters[w]:
            key = w, row["matter"]
            own[key] = {name: str(value) for name, value in first_page_row(on[row["matter"]], visits[w], row).items()}
            exported[key] = {name: row[name] for name in own[key]}
        plans[w] = counted(on["plans"]), own[w, "plans"]["word"]

        by_id = {":".join((r["initiative"], r["session"], r["decision"])): r for r in rows}
        for v in (v for matter in MATTERS for v in on[matter]):
            in_rows.append([v[name] for name in ("role", "matter", "matter_assumed")])
            listed.append([by_id.get(v["full_id"], {}).get(name) for name in ("role", "matter", "matter_assumed")])

    def words(rows):
        return [(*key, row["word"], row["role"]) for key, row in rows.items()]

    def counts(rows):
        return [[int(value) for name, value in row.items() if name not in ("word", "role")] for row in rows.values()]

    compare("decisions in the rows that have their role and matter", sum(a == b for a, b in zip(in_rows, listed)), len(in_rows))
    compare("rows of the first page, with their words and roles", words(own), words(exported))
    compare("decisions in each row", counts(own), counts(exported))
    requests = read("requests.csv")
    compare("requests", [sum(int(r.get(answer, 0)) for answer in ANSWERS) for r in requests], [int(r["sent"]) for r in requests])
    return plans


def share_cautions(votes):
    """The cautions about a share of votes, as (code, n, base)."""
    def adopted(v):
        return v["effect"] != "not_adopted" or has("reversed")(v)

    counting = [v for v in votes if v["counted"] == "yes"]
    voted = list(filter(has("users_voted"), counting))
    patterns = [
        ("few_users", voted, has("few_users"), many_weak_votes),
        ("light_votes", voted, has("light_votes"), many_weak_votes),
        ("users_absent", [v for v in counting if v["role"] == "decisive"], has("users_absent"), many_weak_votes),
        ("left_out", votes, lambda v: v["counted"] == "no" and v["reason"] != "no_decision", many_lapses),
        ("totals_only", counting, has("totals_only"), many_weak_votes),
    ]

    for code, among, shows, is_enough in patterns:
        n = sum(map(shows, among))
        if is_enough(n, len(among)):
            yield code, n, len(among)

    for code in ("relabelled", "side_changed"):
        if any(map(has(code), votes)):
            yield code, sum(map(has(code), votes)), len(votes)

    if any(map(has("denied"), votes)):
        yield "denied", sum(map(has("denied"), votes)), sum(map(has("agreement"), votes))

    meetings = grouped(counting, session)
    largest = max(map(len, meetings.values()), default=0)
    if largest > 5 and 2 * largest > len(counting) and exceeds(largest, len(counting), Fraction(1, max(len(meetings), 2))):
        yield "one_meeting", largest, len(counting)

    written = [v for v in counting if v["origin"] == "written_later" and not has("working_group")(v)]
    alike = grouped(grouped(written, session).values(),
                    lambda own: tuple(sorted((v["closed_at"], adopted(v), v["reason"], v["power"]) for v in own)))
    copies = 0
    for same_votes, same in alike.items():
        groups = {own[0]["full_id"].split(":")[0] for own in same}
        is_coincidence = len(same) == len(groups) == 2 and len(same_votes) < LEAST
        copies += len(same) if len(same) > 1 and not is_coincidence else 0
    if copies:
        yield "same_meeting", copies, len(meetings)


def decided_alone_cautions(votes):
    """The caution arises only where the median of all roles is decisive. votes are those that count."""
    def bypassed_the_users(v):
        if has("elsewhere")(v):
            return v["effect"] == "not_adopted"
        return v["reason"] not in ("advice_given", "advice_adopted")

    without_the_group = [v for v in votes if has("decided_alone")(v) or has("elsewhere")(v)]
    alone = len(without_the_group)
    if median(counted(votes)) != "decisive" or 5 * alone < len(votes):
        return

    unheeded = sum(bypassed_the_users(v) for v in without_the_group)
    if many_exclusions(unheeded, len(votes)) or alone >= LEAST and exceeds(alone, len(votes), Fraction(1, 10)):
        yield "decided_alone", alone, len(votes)


def report_cautions(findings, votes):
    reports = sum(f["finding"] == "unlogged_decision" for f in findings)
    if many_exclusions(reports, reports + len(votes)):
        yield "unrecorded", reports, reports + len(votes)


def ballot_cautions(spans):
    for code, measure, band in (("outvoted", "won", "low"), ("abstained", "abstained", "high")):
        own = [s for s in spans if s["measure"] == measure]
        if 2 * sum(s["band"] == band for s in own) <= len(own):
            continue
        if len(own) > 1 or own[0]["n"] == HIDDEN:
            yield code, HIDDEN, HIDDEN
        else:
            n, base = int(own[0]["n"]), int(own[0]["base"])
            yield code, base - n if code == "outvoted" else n, base


def compare_cautions(workspaces, compare):
    tables = {name: by_department(name) for name in ("votes", "ballots", "departments", "findings", "cautions", "visits")}
    own, exported, own_vouching, exported_vouching = [], [], [], []

    for w in workspaces:
        votes = tables["votes"][w]
        counting = [v for v in votes if v["counted"] == "yes"]
        department = tables["departments"][w][0]
        own_vouching.append(vouching(counting, tables["visits"][w], department))
        exported_vouching.append(tuple(int(department[name]) for name in VOUCHING))

        cautions = [*share_cautions(votes), *decided_alone_cautions(counting),
                    *report_cautions(tables["findings"][w], votes), *ballot_cautions(tables["ballots"][w])]
        own += sorted((w, *map(str, c)) for c in cautions)
        exported += sorted((w, c["caution"], c["n"], c["base"]) for c in tables["cautions"][w])

    compare("who vouches for the decisive roles", own_vouching, exported_vouching)
    compare("cautions", own, exported)


def signed_plans_of(received):
    """The roles in the decisions on plans of each department on another server, and the word of that row.

    A file has the row only for a calendar year or the whole record, and the row does not give the roles in questioned
    decisions. Where the roles are not known, the exported median stands in.
    """
    rows = {r["workspace"]: r for r in read("matters.csv") if r["matter"] == "plans"}
    plans = {}
    for department in received:
        row = rows.get(department["workspace"], {})
        if row.get("n_questioned") == "0":
            roles = [role for role in RANKS + ["other"] for _ in range(int(row["n_" + role]))]
        else:
            roles = [department["planning_role"]] * LEAST if department["planning_role"] else []
        plans[department["workspace"]] = roles, row.get("word")
    return plans


def compare_table3(table, plans, signed_plans, compare):
    """plans has the roles and the word of each row of plans on this server, and signed_plans those on the others."""
    # A department without a decision on plans is missing.
    answers = [(median(roles), word) for roles, word in (plans | signed_plans).values() if roles]
    # Without a median, a signed department has either too few decisions, which is "other", or none.
    answered = max((int(r["base"]) for r in table if r["item"] == "role" and r["base"].isdigit()), default=0)
    answers += [("other", None)] * min(answered - len(answers), sum(not roles for roles, _ in signed_plans.values()))

    rows = [r for r in table if r["item"] == "role" and (answers or answered)]
    base = max(len(answers), 1)
    words = [[word for role, word in answers if role == r["option"]] for r in rows]
    n = [len(own) for own in words]
    compare("Table 3, departments by role", n, [int(r["n"]) for r in rows])
    unconfirmed = [sum(r["option"] == "decisive" and word not in ("decisive", "questioned") for word in own) for r, own in zip(rows, words)]
    compare("Table 3, not confirmed", unconfirmed, [int(r["not_confirmed"]) for r in rows])
    compare("Table 3, questioned", [own.count("questioned") for own in words], [int(r["questioned"]) for r in rows])

    compare("Table 3, percent", [(2000 * x + base) // (2 * base) / 10 for x in n], [float(r["percent"]) for r in rows])  # half up
    compare("Table 3, interval", [[round(x, 1) for x in wilson(k, base)] for k in n], [[float(r["low"]), float(r["high"])] for r in rows])
    if base < ALL_DEPARTMENTS and all(r["finite_low"] for r in rows):  # a region's number of departments is not known
        cases = base * (ALL_DEPARTMENTS - 1) / (ALL_DEPARTMENTS - base)
        compare("Table 3, interval for all departments", [[round(x, 1) for x in wilson(k * cases / base, cases)] for k in n],
                [[float(r["finite_low"]), float(r["finite_high"])] for r in rows])


def main():
    strict = [r for r in read("roles.csv") if r["who"] == "users:strict"]
    departments, table = read("departments.csv"), read("table3.csv")
    found = []

    def compare(name, own, exported):
        found.append((name, own, exported))

    signed_plans = signed_plans_of(read("received.csv") if os.path.exists("received.csv") else [])
    local = [d for d in departments if d["workspace"] not in signed_plans]
    of = {d["workspace"]: [r for r in strict if r["workspace"] == d["workspace"]] for d in local}
    roles = [counted(rows) for rows in of.values()]
    compare("decisions that count", [len(own) for own in roles], [int(d["included"]) for d in local])
    for role in RANKS:
        compare(f"decisions with the role {role}", [own.count(role) for own in roles], [int(d["n_" + role]) for d in local])

    compare_table3(table, compare_first_pages(of, compare), signed_plans, compare)
    compare_cautions(list(of), compare)

    wrong = 0
    for name, own, exported in found:
        same = own == exported
        wrong += not same
        print(f"{'same' if same else 'DIFFERENT'}: {name}: {own}" + ("" if same else f", exported {exported}"))
    print(f"{len(found)} figures recomputed, {wrong} differ")
    return 1 if wrong else 0


if __name__ == "__main__":
    sys.exit(main())
